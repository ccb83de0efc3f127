# Braid's demo and tests on any x86-64 system with Docker or Podman. Neither needs a privilege:
#   docker build -t braid .
#   docker run --rm -it braid               # ./dev demo
#   docker run --rm -it braid ./dev test
ARG BASE=debian:13
FROM $BASE
WORKDIR /braid
COPY . .
RUN BRAID_WIRING=sockets ./dev setup && ./dev build
CMD ["./dev", "demo"]
