/// Words for messages: the cause of a failure, and names and paths in suggested commands.
package braid.port.text;
