import { z } from 'zod'
import { Id, Name, ResourceRef, Timestamp } from '../core/api/common.schema.ts'
import { Severity } from '../model/alerts/alert.schema.ts'
import { MAX_FOUND_VMS } from './search.rules.ts'

export const MAX_ADDRESSES = 8
export const MAX_ALERTS = 5
export const MAX_TEXT = 300

/** Another site writes these, so each has a limit. */
const Text = z.string().max(MAX_TEXT)
const Amount = z.number().min(0)
const Count = Amount.int()

export const SiteRole = z.enum(['administrator', 'operator', 'viewer'])
export type SiteRole = z.infer<typeof SiteRole>

export const SiteGrant = z.strictObject({
  role: SiteRole.nullable()
    .default(null)
    .meta({ description: "the highest role of the other site's users; null gives them no access" }),
  replicas: z
    .strictObject({
      poolIds: z.array(Id).min(1).max(100),
      maxBytes: Count.min(1).nullable().default(null).meta({ description: 'of all replicas; null for no limit' }),
      failback: z.boolean().optional().meta({
        description:
          'it may turn VMs that have failed over to it into replicas, without the role administrator; true by default when pairing',
      }),
    })
    .nullable()
    .default(null)
    .meta({ description: 'where the other site may store replicas of its VMs; null for nowhere' }),
})
export type SiteGrant = z.infer<typeof SiteGrant>

const Accepts = SiteGrant.default({ role: null, replicas: null })
const Address = z.string().min(1).max(MAX_TEXT)

export const SiteSummary = z.strictObject({
  hosts: Count,
  onlineHosts: Count,
  vms: Count,
  runningVms: Count,
  cpus: Count,
  assignedCpus: Count,
  memoryMiB: Amount,
  assignedMemoryMiB: Amount,
  storageBytes: Amount,
  usedStorageBytes: Amount,
  activeAlerts: Count,
  alerts: z
    .array(z.strictObject({ severity: Severity, title: Text }))
    .max(MAX_ALERTS)
    .meta({ description: 'the most severe of the active alerts' }),
})
export type SiteSummary = z.infer<typeof SiteSummary>

/** What a site tells another about itself. */
export const SiteReport = z.strictObject({
  version: Text,
  level: Count,
  hostIds: z.array(Id).max(1000),
  endpoints: z
    .array(z.strictObject({ host: z.ipv4().or(z.ipv6()), port: Count.min(1).max(65_535) }))
    .max(MAX_ADDRESSES),
  granted: SiteGrant,
  summary: SiteSummary.nullable(),
})
export type SiteReport = z.infer<typeof SiteReport>

export const SiteStatus = z.enum(['connecting', 'connected', 'unreachable', 'removed'])
export type SiteStatus = z.infer<typeof SiteStatus>

export const SiteConfig = z.strictObject({
  address: Address.nullable().meta({ description: 'null if the other site connects to this one' }),
  accepts: SiteGrant,
})
export type SiteConfig = z.infer<typeof SiteConfig>

export const Site = z.strictObject({
  id: Id,
  name: Name,
  config: SiteConfig,
  state: z.strictObject({
    status: SiteStatus.meta({ description: '`removed`: the other site has removed this one' }),
    problem: z.string().nullable(),
    lastSeenAt: Timestamp.nullable().meta({ description: 'the time of `version`, `granted` and `summary`' }),
    version: z.string().nullable(),
    level: Count.nullable().meta({ description: 'the highest feature level that its version supports' }),
    granted: SiteGrant.nullable().meta({ description: 'what it accepts from this site; null until it has responded' }),
    summary: SiteSummary.nullable().meta({ description: 'null unless it grants this site a role' }),
  }),
  createdAt: Timestamp,
  updatedAt: Timestamp,
})
export type Site = z.infer<typeof Site>

export const SiteDependents = z.strictObject({
  items: z
    .array(ResourceRef)
    .meta({ description: 'replications, standby VMs, their plans, and VMs that have failed over' }),
})

export const FormerSite = z.strictObject({
  id: Id,
  name: z.string().meta({ description: 'made up from the id, if an earlier version has removed the site' }),
  removedAt: Timestamp.nullable(),
  dependents: SiteDependents.shape.items,
  successorId: Id.nullable().meta({ description: 'a paired site that reports one of its hosts, which proves nothing' }),
})
export type FormerSite = z.infer<typeof FormerSite>
export const FormerSiteList = z.strictObject({ items: z.array(FormerSite) })

// Not `formerSiteId`: a name in such a field is looked up among the paired sites.
export const SiteContinuation = z.strictObject({
  formerSite: z.string().min(1).max(100).meta({
    description: 'name or id of a removed site; the other site takes its place, and can overwrite its replicas',
  }),
})
const formerSite = SiteContinuation.shape.formerSite.optional()

export const SiteCreate = z.strictObject({
  name: Name.optional().meta({ description: 'by default, the name of its cluster or host' }),
  address: Address.meta({ description: 'of any host of the other site, with the port unless it is 443' }),
  code: z.string().min(4).max(100).meta({ description: 'the pairing code of the other site', writeOnly: true }),
  accepts: Accepts,
  formerSite,
})
export type SiteCreate = z.infer<typeof SiteCreate>

export const SiteUpdate = SiteConfig.extend({ name: Name }).partial()
export type SiteUpdate = z.infer<typeof SiteUpdate>

export const SiteCodeRequest = z.strictObject({ accepts: Accepts, formerSite })
export type SiteCodeRequest = z.infer<typeof SiteCodeRequest>
export const SiteCode = z.strictObject({ code: z.string(), validUntil: Timestamp })
export type SiteCode = z.infer<typeof SiteCode>

export const SiteVmQuery = z.strictObject({
  search: Text.default('').meta({ description: 'a part of the name or of an IP address; case is ignored' }),
})

export const SiteVms = z.strictObject({
  items: z
    .array(z.strictObject({ id: Id, name: Name, power: Text, hostName: Text, address: Text.nullable() }))
    .max(MAX_FOUND_VMS),
  total: Count,
})
export type SiteVms = z.infer<typeof SiteVms>
