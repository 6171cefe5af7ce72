# shellcheck shell=bash disable=SC2034
# Maven options that select the short form of each storm.
readonly SHORT_STORMS=(-Dstorm.kills=1 -Dstorm.disk-faults=8 -Dstorm.cuts=0 -Dstorm.crash-points=1 -Dstorm.power-cycles=1)
