/// The live page of a node: what `ui` opens in a browser.
///
/// ```
///   NodeControl ─ status ─► Feed ─ PageState ─► JSON ─► PageServer ══ HTTP, events ══ page.js
///   EventHub ──── events ──► Recent ┘  └─► History ─────┘
/// ```
/// **Reading order**: [PageState] (what is shown), [Feed] (when), [PageServer] (to whom, with
/// [Gate]); then page.html, page.js, picture.js and plot.js beside the classes' resources.
///
/// **Threads**: the feed has one, which alone asks the node; each browser has a virtual one, which
/// waits for the feed's next message. Nothing here runs on a worker, and a browser that does not
/// read holds only its own connection.
package braid.control.page;
