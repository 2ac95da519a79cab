let count = 0

/** Whether a request that starts now was confirmed by typing a name. */
export const isNameTyped = (): boolean => count > 0

/**
 * Notes a typed name, and returns the function to call when its field is gone. A dialog may close before it sends its
 * request, so the name counts until the user's next input.
 */
export function noteTypedName(): () => void {
  count++
  return () => {
    const listening = new AbortController()
    const forget = () => {
      count--
      listening.abort()
    }
    for (const type of ['pointerdown', 'keydown'])
      addEventListener(type, forget, { capture: true, signal: listening.signal })
  }
}
