# Faults planted in the reference device when it is a gateway, written as reference-device.yaml.
# Most are only in its answers to TCP, as several of passt's were.
package: braid.tck.device
module: conformance/kit
mutants:
  - {in: RingPump, change: [["    odd(bytes);", "    if (bytes[35] == 6) { bytes[10] = 0; }"]], tests: [without merging a gateways answers have one buffer, with merging a gateways answers count their buffers]}
  - {in: RingPump, change: [["    odd(bytes);", "    if (bytes[35] == 6) { bytes[0] = 2; }"]], tests: [without offloads a gateways headers have no flags]}
  - {in: RingPump, change: [["    odd(bytes);", "    if (bytes[35] == 6) { bytes[62] ^= 1; }"]], tests: [without guest csum a gateways checksums are complete, with guest csum a gateways checksums are complete or marked]}
  - {in: RingPump, change: [["!queue.started || !queue.enabled", "!queue.started || (!queue.enabled && packet.frame()[23] != 6)"]], tests: [a gateway puts no answer into a disabled ring]}
  - {in: RingPump, change: [["!queue.started || !queue.enabled", "!queue.addressed || !queue.enabled"], ["!filled.isEmpty() && queue.started", "!filled.isEmpty()"]], tests: [a gateway puts no answer into a stopped ring, "a stopped ring is not touched and goes on afterwards, receive queue"]}
  # Each of these damages a part of a ping's reply that its request does not have.
  - {in: RingPump, change: [["    odd(bytes);", "    if (bytes[35] == 1) { Arrays.fill(bytes, 12, 18, (byte) 0); }"]], tests: ["a buffer is used, receive queue"]}
  - {in: RingPump, change: [["    odd(bytes);", "    if (bytes[35] == 1) { bytes[23] ^= 1; }"]], tests: ["a buffer is used, receive queue"]}
  - {in: RingPump, change: [["    odd(bytes);", "    if (bytes[35] == 1) { bytes[34] ^= 1; }"]], tests: ["a buffer is used, receive queue"]}
  - {in: RingPump, change: [["    odd(bytes);", "    if (bytes[35] == 1) { bytes[48] ^= 1; }"]], tests: ["a buffer is used, receive queue"]}
  - {in: RingPump, change: [["    odd(bytes);", "    if (bytes[35] == 6) { bytes[17] ^= 1; }"]], tests: [without merging a gateways answers have one buffer]}
  # These are only in long or merged frames. DATA_VALID keeps the checksum from showing them.
  - {in: RingPump, change: [["    odd(bytes);", "    if (bytes.length > 1000) { bytes[0] = 2; bytes[999] ^= 1; }"]], tests: [a gateway carries datagrams over IPv4, a gateway carries datagrams over IPv6, a gateway carries a stream over IPv4, a gateway carries a stream over IPv6]}
  - {in: RingPump, change: [["    odd(bytes);", "    if (done.size() > 2) { bytes[0] = 2; bytes[10]--; }"]], tests: [a gateway carries datagrams over IPv4 in merged buffers, a gateway carries a stream over IPv6 in merged buffers]}
  - {in: RingPump, change: [["Math.min(room, bytes.length - at)", "Math.min(room - 1, bytes.length - at)"]], tests: [a gateway carries datagrams over IPv6 in merged buffers, a gateway carries a stream over IPv4 in merged buffers]}
  # A wrong checksum of UDP over IPv6, and one of TCP whose place is wrong.
  - {in: RingPump, change: [["    odd(bytes);", "    if (bytes[25] == (byte) 0xdd) { bytes[72] ^= 1; }"]], tests: [a gateway carries datagrams over IPv6]}
  - {in: RingPump, change: [["    odd(bytes);", "    if (bytes.length > 1000) { bytes[8] = 6; }"]], tests: [a gateway carries a stream over IPv4]}
  # The kit meets this one while it still looks for the gateway.
  - {in: RingPump, change: [["new Done(chain, length)", "new Done(chain, 4)"]], tests: ["a buffer is used, receive queue"]}
