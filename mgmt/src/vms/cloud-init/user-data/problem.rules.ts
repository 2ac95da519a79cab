/** Why cloud-init would not understand user data; `line` counts from the beginning of the text that was being read. */
export class UserDataError extends Error {
  readonly line: number

  constructor(line: number, message: string) {
    super(message)
    this.name = 'UserDataError'
    this.line = line
  }
}

/** The result of `read`, or the problem that it found. */
export function attempt<T>(read: () => T): T | UserDataError {
  try {
    return read()
  } catch (error) {
    if (error instanceof UserDataError) return error
    throw error
  }
}

/** The line of a position in a text, counted from 1. */
export const lineAt = (text: string, offset: number): number => text.slice(0, offset).split('\n').length
