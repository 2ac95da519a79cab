/** What Redfish and IPMI have in common. Errors have messages for administrators, and never contain the password. */

export interface Login {
  host: string
  port: number
  user: string
  password: string
}

/** As it was reported; empty when it was not. */
export interface Identity {
  uuid: string
  serial: string
}

/** `changing` also stands for any state that is neither on nor off for certain. */
export type Power = 'on' | 'off' | 'changing'

/** A server, as its BMC reports and controls it. It holds no connection. */
export interface Session {
  readonly identity: Identity
  /** When the session was opened. */
  readonly power: Power
  readPower(signal: AbortSignal): Promise<Power>
  /** Cuts the power without a shutdown, or restores it. The BMC may still do so after this has rejected. */
  setPower(power: 'on' | 'off', signal: AbortSignal): Promise<void>
}
