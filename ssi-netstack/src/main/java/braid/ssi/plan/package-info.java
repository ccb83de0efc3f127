/// The failover plan: one pure function that decides which NICs a bond uses, how they rank, which
/// NICs are lent, and what `status` says about them.
///
/// [Planner] takes [NodeFacts], the previous [NodePlan] and the time. Each decision names the
/// [PlanRule] that made it. The daemon and the simulation only gather the facts and apply the
/// result.
///
/// Everything here is immutable and does no I/O, so any thread may use it. Times are in
/// nanoseconds.
package braid.ssi.plan;
