import { z } from 'zod'
import { Id, Timestamp } from '../core/api/common.schema.ts'
import { defineKind, defineRecord, type Resource } from '../core/kinds/declarations.ts'
import { SiteConfig, SiteGrant, SiteReport, SiteStatus } from './site.schema.ts'

const StoredConfig = SiteConfig.extend({
  /** This site's private key and certificate for this one link, in PEM. */
  keyPair: z.string(),
  /** SHA-256 of the other site's certificate. */
  fingerprint: z.string(),
  /** By which the other site knows the link, if this one continues a former site and has its id. */
  linkId: Id.optional(),
})

/** A host that leaves its cluster must not go on as that site, hence the scope. */
export const siteKind = defineKind({
  name: 'sites',
  noun: 'site',
  scope: 'cluster',
  restore: { never: 'Reports have no keys. Pair the sites again.' },
  config: StoredConfig,
  references: { poolIds: { to: 'pools', ids: ({ accepts }) => accepts.replicas?.poolIds ?? [], weak: true } },
  secrets: { 'config.keyPair': 'site-key' },
  permissions: { read: 'hosts:read', write: 'settings:write' },
})
export type SiteRecord = Resource<z.infer<typeof StoredConfig>>

const Contact = z.strictObject({
  /** The host that holds the link, and writes this record. */
  holderId: Id,
  status: SiteStatus,
  problem: z.string().nullable(),
  lastSeenAt: Timestamp.nullable(),
  report: SiteReport.nullable(),
})
export type Contact = z.infer<typeof Contact>

/** The last contact with a site, by its id: for the other hosts, and for the time after a restart. */
export const contactRecord = defineRecord({ key: 'site-contacts/', schema: Contact, scope: 'cluster' })

/** By the id that replications and standby VMs still have. It only helps to recognise the site. */
export const formerSiteRecord = defineRecord({
  key: 'former-sites/',
  schema: z.strictObject({ name: z.string(), hostIds: SiteReport.shape.hostIds, removedAt: Timestamp }),
  scope: 'cluster',
})

/** Shared, because the other site may be given the address of any host. */
export const pairingRecord = defineRecord({
  key: 'site-pairing/code',
  schema: z.strictObject({
    code: z.string(),
    validUntil: Timestamp,
    accepts: SiteGrant,
    keyPair: z.string(),
    formerId: Id.optional(),
  }),
  scope: 'cluster',
  identity: ({ code }) => code,
  secrets: { code: 'site-code', keyPair: 'site-key' },
})
