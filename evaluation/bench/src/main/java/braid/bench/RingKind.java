package braid.bench;

import java.util.Arrays;
import java.util.Locale;

/// The rings that the front-end asks for, in both sides of a comparison.
enum RingKind {
  /// Split, mergeable receive buffers.
  SPLIT("packed_vq=0,mrg_rxbuf=1,in_order=0,vectorized=0"),
  /// Packed, mergeable receive buffers.
  PACKED("packed_vq=1,mrg_rxbuf=1,in_order=0,vectorized=0"),
  /// Packed; the device returns buffers in order.
  PACKED_IN_ORDER("packed_vq=1,mrg_rxbuf=0,in_order=1,vectorized=0"),
  /// The same by vector instructions of the front-end (AVX-512): DPDK's fastest.
  PACKED_VECTORIZED("packed_vq=1,mrg_rxbuf=0,in_order=1,vectorized=1");

  /// Name on the command line and in the results.
  final String option;

  /// Properties of DPDK's virtio-user.
  final String properties;

  RingKind(String properties) {
    this.option = name().toLowerCase(Locale.ROOT).replace('_', '-');
    this.properties = properties;
  }

  static RingKind of(String option) {
    return Arrays.stream(values())
        .filter(each -> each.option.equals(option))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "--ring wants one of %s, not %s"
                    .formatted(
                        String.join(", ", Arrays.stream(values()).map(k -> k.option).toList()),
                        option)));
  }
}
