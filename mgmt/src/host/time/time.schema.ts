import { z } from 'zod'
import { hostOn } from '../../core/api/address.schema.ts'
import { Timestamp } from '../../core/api/common.schema.ts'

/** A name from the time zone database. The host checks whether it knows the zone. */
const TimeZone = z
  .string()
  .max(64)
  .regex(/^[A-Za-z0-9_+-]+(\/[A-Za-z0-9_+-]+){0,2}$/, 'use the name of a time zone, such as Europe/Berlin')

/** NTP only; systemd-timesyncd does not support other ports. */
export const TimeServer = hostOn(123)

export const TimeConfig = z.strictObject({
  timeZone: TimeZone,
  ntpServers: z.array(TimeServer).max(8).meta({ description: 'Empty: those from DHCP, or else Debian’s public pool' }),
})
export type TimeConfig = z.infer<typeof TimeConfig>

export const TimeState = z.strictObject({
  /** The host's clock at the time of the response. */
  now: Timestamp,
  timeZone: z.string().meta({ description: 'The zone that is in effect' }),
  running: z.boolean().meta({ description: 'The clock is synchronised with a time server' }),
  synchronised: z.boolean(),
  lastSyncAt: Timestamp.nullable(),
  problem: z.string().nullable().meta({ description: 'Why the clock is not synchronised, and what to do' }),
  server: z.string().nullable(),
  address: z.string().nullable(),
  offsetMs: z.number().nullable().meta({ description: 'Offset of the clock from the server' }),
  networkServers: z.array(z.string()).meta({ description: 'Servers from DHCP' }),
})
export type TimeState = z.infer<typeof TimeState>

export const HostTime = z.strictObject({ config: TimeConfig, state: TimeState })
export type HostTime = z.infer<typeof HostTime>

export const TimeZones = z.strictObject({ items: z.array(z.string()) })
