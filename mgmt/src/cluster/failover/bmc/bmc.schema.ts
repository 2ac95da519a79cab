import { z } from 'zod'
import { Fingerprint, HostAndPort } from '../../../core/api/address.schema.ts'
import { Id } from '../../../core/api/common.schema.ts'

export const BmcProtocol = z.enum(['redfish', 'ipmi'])
export type BmcProtocol = z.infer<typeof BmcProtocol>

/** What tells one server from another. Values that are not reported, or are placeholders, are empty. */
export const SystemIdentity = z.strictObject({ uuid: z.string(), serial: z.string() })
export type SystemIdentity = z.infer<typeof SystemIdentity>

const Address = HostAndPort.meta({
  description: 'A name or an IP address, with the port unless it is 443 for Redfish, or 623 for IPMI',
})

const printable = (text: z.ZodString) =>
  text.max(255).refine(each => !/\p{Cc}/u.test(each), 'remove control characters')
const bytesOf = (text = '') => new TextEncoder().encode(text).length

export const BmcSettings = z
  .strictObject({
    protocol: BmcProtocol,
    address: Address,
    user: printable(z.string().trim().min(1, 'enter a user name')),
    password: printable(z.string().min(1, 'enter a password'))
      .optional()
      .meta({ description: 'Omit it to keep the current one, if protocol, address and fingerprint stay the same' }),
    fingerprint: Fingerprint.nullable()
      .default(null)
      .meta({ description: 'For Redfish: SHA-256 of the certificate to trust. A test reports it' }),
    powerOn: z.boolean().default(true).meta({ description: 'Power the host on again after it was fenced' }),
    allowUnverified: z
      .boolean()
      .default(false)
      .meta({ description: 'Accept the BMC although no UUID or serial number shows that it belongs to the host' }),
  })
  .superRefine(({ protocol, user, password }, context) => {
    const refuse = (field: string, message: string) => context.addIssue({ code: 'custom', path: [field], message })
    if (protocol === 'redfish' && user.includes(':')) refuse('user', 'remove the colon')
    if (protocol === 'ipmi' && bytesOf(user) > 16) refuse('user', 'IPMI allows at most 16 bytes')
    if (protocol === 'ipmi' && bytesOf(password) > 20) refuse('password', 'IPMI allows at most 20 bytes')
  })
export type BmcSettings = z.infer<typeof BmcSettings>

/** The management controller of a host. */
export const Bmc = z.strictObject({
  hostId: Id,
  hostName: z.string(),
  protocol: BmcProtocol,
  address: z.string(),
  user: z.string(),
  fingerprint: z.string().nullable(),
  powerOn: z.boolean(),
  verified: z.boolean().meta({ description: 'It reports the UUID or serial number of the host' }),
  problem: z.string().nullable().meta({ description: 'Why its last check failed. It is then not used for fencing' }),
})
export type Bmc = z.infer<typeof Bmc>

export const BmcList = z.strictObject({ items: z.array(Bmc) })

export const BmcTestRequest = z.strictObject({
  settings: BmcSettings.optional().meta({ description: 'By default, the saved ones' }),
})

export const BmcTest = z.strictObject({
  testedFrom: z.string().meta({ description: 'The name of the host that contacted the BMC' }),
  problem: z.string().nullable().meta({ description: 'Why the BMC cannot be used for fencing' }),
  untrustedFingerprint: z
    .string()
    .nullable()
    .meta({ description: 'Of its certificate, if the settings name none or another one. No password was sent' }),
  power: z.enum(['on', 'off', 'changing']).nullable(),
  system: SystemIdentity.nullable().meta({ description: 'The server that the BMC controls' }),
  verified: z.boolean().meta({ description: 'That server has the UUID or serial number of the host' }),
})
export type BmcTest = z.infer<typeof BmcTest>

export const StoredBmc = Bmc.omit({ hostId: true, hostName: true, verified: true }).extend({
  format: z.literal(1),
  /** Changes whenever the settings are saved. */
  id: Id,
  password: z.string(),
  /** What the BMC and the host reported at that time. */
  system: SystemIdentity,
  host: SystemIdentity,
})
export type StoredBmc = z.infer<typeof StoredBmc>
