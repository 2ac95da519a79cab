/**
 * The keyboards of the hosts' own consoles. The host's file is the source of truth: it is read before the service runs.
 */
export interface KeyboardDriver {
  /** Id of the layout. */
  read(hostId: string): Promise<string>
  /** Stores it and applies it. */
  write(hostId: string, layout: string): Promise<void>
}
