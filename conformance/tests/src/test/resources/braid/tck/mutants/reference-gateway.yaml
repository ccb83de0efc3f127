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
  # The kit meets this one while it still looks for the gateway.
  - {in: RingPump, change: [["new Done(chain, length)", "new Done(chain, 4)"]], tests: ["a buffer is used, receive queue"]}
