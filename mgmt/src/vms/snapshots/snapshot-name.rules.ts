const MAX_LENGTH = 100

/** The name of the snapshot that saves the current state before a revert. Pure. */
export function nameBeforeRevert(target: string, taken: readonly string[]): string {
  const names = new Set(taken.map(name => name.toLowerCase()))
  for (let number = 1; ; number++) {
    const suffix = number === 1 ? '' : ` (${number})`
    const name = `Before reverting to ${target}`.slice(0, MAX_LENGTH - suffix.length).trimEnd() + suffix
    if (!names.has(name.toLowerCase())) return name
  }
}
