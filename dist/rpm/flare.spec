Name: flare
Version: @VERSION@
Release: 1
Summary: Distributed object store with an S3 interface
License: Apache-2.0
# bin/package builds the files, so nothing is built, stripped or repacked here. Most files are already compressed.
%global debug_package %{nil}
%global __os_install_post %{nil}
%global _build_id_links none
%global _binary_payload w1.gzdio
AutoReqProv: no
Requires: bash, libc.so.6(GLIBC_@GLIBC@)(64bit), libgcc_s.so.1()(64bit), libstdc++.so.6()(64bit), libz.so.1()(64bit)
Recommends: e2fsprogs
Requires(pre): shadow-utils
Provides: flare = %{version}-%{release}

%description
Flare is an S3-compatible object store that verifies checksums on every read. It runs as a single server or as a replicated,
self-healing cluster. The service starts after installation and listens on 127.0.0.1 only. The package includes a Java runtime.

%install
cp -a @TREE@/. %{buildroot}/

%files
%defattr(-, root, root)
/usr/bin/flare
/usr/lib/flare
/usr/lib/systemd/system/flare.service
%doc /usr/share/doc/flare
%dir /etc/flare
%config(noreplace) %attr(640, root, flare) /etc/flare/flare.conf
%config(noreplace) %attr(640, root, flare) /etc/default/flare
%dir %attr(700, flare, flare) /var/lib/flare

%pre
getent passwd flare >/dev/null ||
    useradd --system --user-group --home-dir /var/lib/flare --no-create-home --shell /sbin/nologin flare
# Stop the server first, because it loads classes from files that the upgrade replaces.
if [ "$1" -gt 1 ] && [ -d /run/systemd/system ]; then
    systemctl stop flare.service || :
fi

%post
if [ "$1" -eq 1 ] && [ -d /run/systemd/system ]; then
    systemctl enable flare.service || :
fi

%preun
if [ "$1" -eq 0 ] && [ -d /run/systemd/system ]; then
    systemctl disable --now flare.service || :
fi

%postun
if [ "$1" -eq 0 ] && [ -d /var/lib/flare ]; then
    echo "The objects are still in /var/lib/flare."
fi

%posttrans
if [ -d /run/systemd/system ]; then
    systemctl daemon-reload || :
    if systemctl --quiet is-enabled flare.service; then
        systemctl start flare.service || :
    fi
fi
