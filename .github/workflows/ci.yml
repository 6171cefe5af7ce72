# Tests every change, and publishes a release for a version tag. See docs/development/releasing.md.
name: CI

on:
  pull_request:
  push:
    branches: [main]
    tags: ["v*"]

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # The tests install Debian packages, and need loop devices and network namespaces.
    container:
      image: node:26-bookworm
      options: --init --privileged --volume /dev:/dev
      env:
        LANG: C.UTF-8
    steps:
      - uses: actions/checkout@v5
        with:
          # The upgrade test builds the last release.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Install Python and GCC
        run: |
          micromamba create --yes --prefix /opt/tools --channel conda-forge "python=$(<.python-version)" gcc=16
          echo /opt/tools/bin >>"$GITHUB_PATH"
      - run: apt-get update && apt-get install -y maven
      - run: .ci/install-maven "$RUNNER_TEMP" >>"$GITHUB_PATH"
      - run: |
          git config --global --add safe.directory "$PWD"
          .ci/run
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-reports
          path: target/surefire-reports

  build:
    if: github.ref_type == 'tag'
    # Any running job can replace an artifact, so the tests, which run downloaded programs, must have ended.
    needs: test
    strategy:
      matrix:
        include:
          - { architecture: amd64, runner: ubuntu-24.04 }
          - { architecture: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
      - uses: azure/setup-helm@v4
        with:
          version: v4.2.0
      - run: sudo apt-get update && sudo apt-get install -y maven rpm
      - run: .ci/install-maven "$RUNNER_TEMP" >>"$GITHUB_PATH"
      - name: Run the quick tests on this architecture
        run: mvn -B verify
      - name: Build the release
        run: |
          export RELEASE_TAG=$GITHUB_REF_NAME
          export RELEASE_URL=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY
          export RELEASE_IMAGE=ghcr.io/${GITHUB_REPOSITORY,,}
          bin/release
      - uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.architecture }}
          path: target/release
          compression-level: 0

  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    environment: release
    permissions:
      contents: write
      packages: write
    steps:
      - name: Stop if this version is already released
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          released=$(gh api --paginate "repos/$GITHUB_REPOSITORY/releases" --jq '.[].tag_name')
          if grep -qxF "$GITHUB_REF_NAME" <<<"$released"; then
            echo "::error::A release or a draft of $GITHUB_REF_NAME exists. Delete the draft, or use a new version."
            exit 1
          fi
      - uses: actions/download-artifact@v5
      - name: Combine the architectures
        run: |
          mkdir files
          # The files that do not depend on the architecture come from the last build in this list.
          for architecture in arm64 amd64; do
            (cd "$architecture" && sha256sum --check SHA256SUMS && cp flare* ../files)
          done
          cd files
          sha256sum flare* >SHA256SUMS
      - name: Publish the image and the chart
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          version=${GITHUB_REF_NAME#v}
          image=ghcr.io/${GITHUB_REPOSITORY,,}:$version
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          for architecture in amd64 arm64; do
            docker load --input "$architecture"/*-image.tar.gz
            docker tag "flare:$version" "$image-$architecture"
            docker push "$image-$architecture"
          done
          docker buildx imagetools create --tag "$image" "$image-amd64" "$image-arm64"
          helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          helm push files/*-chart.tgz "oci://ghcr.io/${GITHUB_REPOSITORY_OWNER,,}/charts"
      - name: Publish the files
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release create "$GITHUB_REF_NAME" files/* --repo "$GITHUB_REPOSITORY" --verify-tag --generate-notes

  # This job is separate so that it can be repeated after the release exists.
  maven-central:
    if: vars.MAVEN_CENTRAL == 'true'
    needs: publish
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    environment: release
    steps:
      - uses: actions/download-artifact@v5
        with:
          name: amd64
      - name: Sign the Maven artifacts and upload them to Maven Central
        env:
          CENTRAL_TOKEN: ${{ secrets.CENTRAL_TOKEN }}
          SIGNING_KEY: ${{ secrets.SIGNING_KEY }}
          SIGNING_PASSPHRASE: ${{ secrets.SIGNING_PASSPHRASE }}
        run: |
          gpg --batch --import <<<"$SIGNING_KEY"
          unzip -q ./*-maven.zip
          for file in dev/flare/flare/*/*.{jar,pom,json}; do
            gpg --batch --pinentry-mode loopback --passphrase-fd 0 --armor --detach-sign "$file" <<<"$SIGNING_PASSPHRASE"
          done
          zip -qr signed.zip dev
          curl --fail-with-body --header @- --form bundle=@signed.zip \
            'https://central.sonatype.com/api/v1/publisher/upload?publishingType=USER_MANAGED' <<<"Authorization: Bearer $CENTRAL_TOKEN"
