import { z } from 'zod'
import { Fingerprint, HostAndPort } from '../../core/api/address.schema.ts'
import { Id, Name, Timestamp } from '../../core/api/common.schema.ts'

const Address = HostAndPort.meta({ description: 'A name or an IP address, with the port unless it is 443' })

const credential = (text: z.ZodString) =>
  text
    .min(1)
    .max(255)
    .refine(each => !/\p{Cc}/u.test(each), 'remove control characters')

const HostAddresses = z
  .array(
    z.strictObject({
      host: z.string().trim().min(1).max(253).meta({ description: 'name of the ESXi host in vCenter' }),
      address: Address,
    }),
  )
  .max(256)
  .refine(all => new Set(all.map(({ host }) => host.toLowerCase())).size === all.length, 'list each host once')
  .meta({ description: 'for ESXi hosts that cannot be reached by their names in vCenter' })

export const SourceConfig = z.strictObject({
  address: Address,
  fingerprint: Fingerprint.meta({ description: 'SHA-256 of the only certificate to which the password is sent' }),
  user: credential(z.string().trim()),
  password: credential(z.string()),
  hostAddresses: HostAddresses,
})
export type SourceConfig = z.infer<typeof SourceConfig>

export const VmwareSourceCreate = SourceConfig.extend({ name: Name, hostAddresses: HostAddresses.default([]) })
export const VmwareSourceUpdate = SourceConfig.extend({ name: Name }).partial()

export const VmwareCertificateQuery = z.strictObject({ address: Address })

export const VmwareCertificate = z.strictObject({
  address: z.string(),
  subject: z.string(),
  issuer: z.string(),
  validTo: Timestamp,
  fingerprint: z.string().meta({ description: 'SHA-256' }),
  sha1Fingerprint: z.string().meta({ description: 'for comparison with versions of vSphere that only show this one' }),
})
export type VmwareCertificate = z.infer<typeof VmwareCertificate>

export const VmwareProduct = z.strictObject({
  type: z.enum(['vcenter', 'esxi']),
  name: z.string().meta({ description: 'with its version and build' }),
  version: z.string(),
})
export type VmwareProduct = z.infer<typeof VmwareProduct>

const CheckStatus = z.enum(['passed', 'warning', 'failed'])

export const VmwareFinding = z.strictObject({
  topic: z.enum(['connection', 'licence', 'privileges', 'tags', 'host', 'export', 'files']),
  subject: z.string().meta({ description: 'what was tried, such as the name of a host' }),
  status: CheckStatus,
  message: z.string().meta({ description: 'what was found, and what to change' }),
})
export type VmwareFinding = z.infer<typeof VmwareFinding>

export const VmwareSourceCheck = z.strictObject({
  checkedAt: Timestamp,
  hostName: z.string().meta({ description: 'the host from which the source was checked' }),
  status: CheckStatus.meta({ description: 'that of the worst finding' }),
  product: VmwareProduct.nullable(),
  findings: z.array(VmwareFinding),
})
export type VmwareSourceCheck = z.infer<typeof VmwareSourceCheck>

export const VmwareSource = z.strictObject({
  id: Id,
  name: Name,
  config: SourceConfig.omit({ password: true }),
  state: z.strictObject({ lastCheck: VmwareSourceCheck.nullable() }),
  createdAt: Timestamp,
  updatedAt: Timestamp,
})
export type VmwareSource = z.infer<typeof VmwareSource>
