import { expect } from 'vitest'
import { type EditForm, NAME } from './row.ts'

const BMC = {
  protocol: 'ipmi',
  address: 'bravo-bmc',
  user: 'fence',
  password: 'for the tests',
  powerOn: false,
}

export const CLUSTER_FORMS: Record<string, EditForm> = {
  'the name of the cluster': {
    source: 'cluster/RenameDialog',
    open: ['/cluster', 'Rename'],
    mine: NAME,
    theirs: ['PATCH', '/cluster', { name: 'theirs' }],
    read: '/cluster',
    conflicts: true,
  },
  'a zone': {
    source: 'cluster/ZoneDialog',
    open: ['/cluster', 'Set zone of bravo'],
    mine: [
      'Zone',
      'mine',
      { members: expect.arrayContaining([expect.objectContaining({ name: 'bravo', zone: 'mine' })]) },
    ],
    theirs: ['PATCH', '/cluster/members/{bravo}', { zone: 'theirs' }],
    read: '/cluster',
    conflicts: true,
  },
  'the migration limits': {
    source: 'cluster/MigrationCard',
    open: ['/cluster?tab=balancing'],
    mine: ['Outgoing migrations per host', '7', { maxOutgoing: 7 }],
    theirs: ['PATCH', '/cluster/migration', { maxIncoming: 9 }],
  },
  'an affinity rule': {
    source: 'cluster/placement/RuleDialog',
    needs: [['POST', '/cluster/placement-rules', { name: 'spread', type: 'apart', strength: 'should', tags: ['web'] }]],
    open: ['/cluster?tab=balancing', 'Edit spread'],
    mine: NAME,
    theirs: ['PATCH', '/cluster/placement-rules/spread', { strength: 'must' }],
  },
  'a BMC': {
    source: 'cluster/bmc/BmcDialog',
    needs: [['PUT', '/cluster/members/{bravo}/bmc', BMC]],
    open: ['/cluster?tab=availability', 'Edit the BMC of bravo'],
    mine: ['Power the host on again after fencing', true, { items: [{ powerOn: true, user: 'theirs' }] }],
    theirs: ['PUT', '/cluster/members/{bravo}/bmc', { ...BMC, user: 'theirs' }],
    read: '/cluster/bmcs',
  },
  'a replication': {
    source: 'backups/replication/EditReplication',
    needs: [
      ['POST', '/vms', { name: 'db', disks: [{ sizeGiB: 1 }], nics: [] }],
      ['POST', '/replications', { name: 'db', vmId: 'db', enabled: false }],
    ],
    open: ['/backups?tab=replication', 'Actions for the replication of db', 'Edit…'],
    mine: ['Bandwidth limit', '40', { bandwidthMiBps: 40 }],
    theirs: ['PATCH', '/replications/db', { intervalSeconds: 900 }],
  },
  'a site': {
    source: 'sites/SiteDialog',
    needs: [
      ['POST', '/sites', { name: 'hq', address: '{siteAddress}', code: '{siteCode}', accepts: { role: 'operator' } }],
    ],
    open: ['/sites', 'Edit hq'],
    mine: NAME,
    theirs: ['PATCH', '/sites/hq', { accepts: { role: 'viewer' } }],
  },
}
