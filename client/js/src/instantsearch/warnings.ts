// A page keeps working when it asks for something that nodes cannot do, and its author is told.

export type Warn = (message: string) => void;

/** Messages may quote what users have typed, so the memory of them is bounded. */
const MESSAGES_MAX = 1000;

/** Passes each message on once, although every keystroke causes it again. */
export function onceEach(warn: Warn = (message) => console.warn(`troupe: ${message}`)): Warn {
  const seen = new Set<string>();
  return (message) => {
    if (seen.has(message)) return;
    if (seen.size === MESSAGES_MAX) seen.clear();
    seen.add(message);
    warn(message);
  };
}
