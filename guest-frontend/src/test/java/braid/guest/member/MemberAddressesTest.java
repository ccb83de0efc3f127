package braid.guest.member;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// A node drops frames from other addresses than those that it derives itself.
class MemberAddressesTest {
  @Test
  void theyAreThoseThatTheReleaseFa31d5d3Computes() {
    assertThat(MemberAddresses.of("0000:01:00.0")).isEqualTo(0x0271_ece1_f2e7L);
    assertThat(MemberAddresses.ofMember(0x5254_00ab_cdefL)).isEqualTo(0x029c_424e_b4d8L);
    assertThat(MemberAddresses.ofAddedDevice("vm1")).isEqualTo(0xb2a1_d033_c79eL);
  }
}
