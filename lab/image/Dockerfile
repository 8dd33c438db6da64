# The stand-ins on top of Debian's packages; lab/image/build calls this.
ARG BASE
FROM ${BASE}
ARG RELEASE
# Debian 13's systemd refuses cgroup v1 without this. It has no effect elsewhere.
ENV SYSTEMD_CGROUP_ENABLE_LEGACY_FORCE=1 container=docker
COPY standins/usr/ /usr/
STOPSIGNAL SIGRTMIN+3
RUN ["/bin/sh", "-c", "/usr/share/holdfast-lab/install $RELEASE"]
