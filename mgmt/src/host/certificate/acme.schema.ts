import { z } from 'zod'
import { ConfirmWithin, Timestamp } from '../../core/api/common.schema.ts'
import { parseHostOn } from '../../core/lib/endpoint.ts'

/** A public DNS name. No wildcards, because the challenge http-01 does not support them. */
export const DnsName = z
  .string()
  .overwrite(text => {
    const found = parseHostOn(443, text)
    return 'host' in found ? found.host.toLowerCase() : text
  })
  .max(253)
  .regex(
    /^([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\.)+[a-z]([a-z0-9-]{0,61}[a-z0-9])?$/,
    'use fully qualified domain names in lower case, like host.example.org; no wildcards or IP addresses',
  )

const Kid = z.string().min(1).max(256)

const Directory = z
  .string()
  .overwrite(text => text.trim().replace(/^(?!$|[a-z]+:\/\/)/i, 'https://'))
  .max(2048)
  .regex(/^(https:\/\/[^\s@]+)?$/i, 'use an address that begins with https://')
  .meta({ description: "URL of the CA's directory (RFC 8555)" })

const common = {
  enabled: z.boolean().meta({ description: 'Automatically renews certificates requested with these settings' }),
  directory: Directory,
  contact: z.email().max(254).nullable().default(null),
  names: z
    .array(DnsName)
    .max(20)
    .default([])
    .meta({ description: 'Fully qualified domain names that resolve to this host' }),
  termsAgreed: z.boolean().default(false).meta({ description: "The CA's terms of service were agreed to" }),
  ca: z
    .string()
    .max(64 * 1024)
    .nullable()
    .default(null)
    .meta({ description: 'CA certificates (PEM) for the ACME server; null: public CAs' }),
}

/** The settings as stored and returned, without secrets. */
export const AcmeConfig = z.strictObject({ ...common, externalAccount: z.strictObject({ kid: Kid }).nullable() })
export type AcmeConfig = z.infer<typeof AcmeConfig>

/** The settings as sent by clients. */
export const AcmeUpdate = z.strictObject({
  ...common,
  directory: Directory.refine(text => text === '' || URL.canParse(text), 'has no host name, or an invalid port'),
  externalAccount: z
    .strictObject({
      kid: Kid,
      hmacKey: z
        .string()
        .max(1024)
        .regex(/^[A-Za-z0-9_-]{16,}=*$/, 'use the key as the CA gives it (base64url)')
        .nullable()
        .default(null)
        .meta({ description: 'Never returned; null keeps the stored one' }),
    })
    .nullable()
    .default(null),
})
export type AcmeUpdate = z.infer<typeof AcmeUpdate>

export const NO_ACME: AcmeConfig = {
  enabled: false,
  directory: '',
  contact: null,
  names: [],
  termsAgreed: false,
  ca: null,
  externalAccount: null,
}

/** A certificate with the settings of its order. */
const Issued = z
  .strictObject({ fingerprint256: z.string(), directory: z.string(), names: z.array(z.string()) })
  .nullable()
  .default(null)

/** Stored results of earlier orders. */
export const AcmeRecord = z.strictObject({
  issued: Issued,
  /** The predecessor of `issued`, which is restored when that one is not confirmed. */
  replaced: Issued,
  lastOrder: z
    .strictObject({ at: Timestamp, outcome: z.enum(['issued', 'failed']), requestor: z.string() })
    .nullable()
    .default(null),
  problem: z
    .strictObject({ at: Timestamp, message: z.string(), attempts: z.number().int() })
    .nullable()
    .default(null)
    .meta({ description: 'Why the last order failed, and the number of consecutive failures' }),
})
export type AcmeRecord = z.infer<typeof AcmeRecord>

export const AcmeState = z.strictObject({
  names: z.array(z.string()).meta({ description: 'Names that a new request would cover' }),
  inPlace: z.boolean().meta({ description: 'The current certificate was ordered with these settings' }),
  nextRenewal: Timestamp.nullable().meta({ description: 'When the next automatic request is due; null: never' }),
  lastOrder: AcmeRecord.shape.lastOrder.unwrap(),
  problem: AcmeRecord.shape.problem.unwrap(),
})
export type AcmeState = z.infer<typeof AcmeState>

export const Acme = z.strictObject({ config: AcmeConfig, state: AcmeState })
export type Acme = z.infer<typeof Acme>

export const AcmeOrder = z.strictObject({ confirmWithinSeconds: ConfirmWithin })
export type AcmeOrder = z.infer<typeof AcmeOrder>
