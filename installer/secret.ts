/**
 * A string that must not appear in a log, a plan or an error by accident. It is stored in a closure: printing the
 * object, copying it and writing it as JSON only show that there is a secret.
 */
export interface Secret {
  readonly secret: true
  /** The text itself. Call this only where the text is used. */
  reveal(): string
}

/** Wraps a text. */
export const secretOf = (text: string): Secret => Object.freeze({ secret: true as const, reveal: () => text })
