import { z } from 'zod'
import { parseUpsAddress } from './address.rules.ts'

const Address = z
  .string()
  .trim()
  .max(330, { abort: true })
  .superRefine((text, context) => {
    const parsed = parseUpsAddress(text)
    if ('problem' in parsed) context.addIssue({ code: 'custom', message: parsed.problem })
  })
const Credential = z
  .string()
  .max(200)
  .regex(/^[ -~]*$/, 'use printable ASCII characters')

export const UpsConfig = z.strictObject({
  devices: z
    .array(Address)
    .max(4)
    .overwrite(all => [...new Set(all)])
    .meta({
      description: 'each UPS that supplies the host, as `name@server` or `name@server:port`; empty for none',
    }),
  user: Credential.trim().meta({ description: 'a NUT user with `upsmon secondary`; empty to read without logging in' }),
  batteryMinutes: z.number().int().min(0).max(1440).meta({ description: 'VMs shut down after this time on battery' }),
  batteryPercent: z.number().int().min(0).max(95).meta({
    description: 'VMs shut down below this charge, and start again only when the battery has reached it',
  }),
})
export type UpsConfig = z.infer<typeof UpsConfig>

export const UpsUpdate = UpsConfig.extend({
  user: UpsConfig.shape.user.default(''),
  password: Credential.optional().meta({ description: 'when absent, the stored one is kept' }),
  batteryMinutes: UpsConfig.shape.batteryMinutes.default(5),
  batteryPercent: UpsConfig.shape.batteryPercent.default(50),
})
export type UpsUpdate = z.infer<typeof UpsUpdate>

export const UpsDevice = z.strictObject({
  address: z.string(),
  status: z.enum(['online', 'on-battery', 'low-battery', 'forced-shutdown', 'off', 'not-responding']),
  model: z.string().nullable(),
  chargePercent: z.number().nullable(),
  runtimeSeconds: z.number().nullable(),
  loadPercent: z.number().nullable(),
  problem: z.string().nullable(),
})
export type UpsDevice = z.infer<typeof UpsDevice>

export const UpsState = z.strictObject({
  devices: z.array(UpsDevice),
  phase: z.enum(['normal', 'shutting-down', 'waiting', 'powering-off']).meta({
    description: 'shutting-down: the VMs are being shut down; waiting: they stay off until power and charge are back',
  }),
  startPositions: z.array(z.number().nullable()).meta({
    description: 'While shutting down: those of the VMs that are still running. Other hosts take turns by them',
  }),
})
export type UpsState = z.infer<typeof UpsState>

export const HostUps = z.strictObject({ config: UpsConfig, state: UpsState })
export type HostUps = z.infer<typeof HostUps>
