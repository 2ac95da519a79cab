/** The code with which a host is set up or added to a cluster. It is shown on the host's screen. */
export interface SetupPort {
  /** The code on the screen; undefined after the setup. */
  code(): string | undefined
  newCode(): string
  /** Runs one attempt to guess a secret. Throws `rate_limited` after too many from this address. */
  attempt(address: string, isRight: () => Promise<boolean>): Promise<boolean>
  /** Called when the host has received the accounts of a cluster. Users of its own accounts have to log in again. */
  joined(): Promise<void>
}
