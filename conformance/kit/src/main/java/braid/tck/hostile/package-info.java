/// Hostile and broken front-ends and guests: each case does one thing wrong, and a device has to
/// survive it.
///
/// **Reading order**: [KitGuest] (a front-end and a driver that are correct until a case makes them
/// wrong), then the cases: [RingCases], [FrameCases], [TableCases], [MessageCases], [SessionCases],
/// [GreedyCases]; [Soak] for hours of them.
///
/// **Threads**: a case runs on one thread. **Never**: a verdict from the time something took; only
/// patience is limited.
package braid.tck.hostile;
