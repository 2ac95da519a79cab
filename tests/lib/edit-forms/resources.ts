import { DESCRIPTION, describes, type EditForm, NAME } from './row.ts'

export const RESOURCE_FORMS: Record<string, EditForm> = {
  'a volume': {
    source: 'EditDialog',
    isInProjectList: true,
    open: ['/volumes', 'Actions for web-disk-1', 'Edit…'],
    mine: NAME,
    theirs: describes('/volumes/web-disk-1'),
  },
  'a pool': {
    source: 'pools/EditPool',
    open: ['/pools', 'Edit local'],
    mine: NAME,
    theirs: describes('/pools/local'),
  },
  'a recovery plan': {
    source: 'recovery/EditPlan',
    needs: [['POST', '/recovery-plans', { name: 'disaster', groups: [{ standbyVmIds: ['spare'] }] }]],
    open: ['/backups?tab=plans', 'Actions for disaster', 'Edit…'],
    mine: NAME,
    theirs: ['PATCH', '/recovery-plans/disaster', { networkMappings: [{ from: 'old', networkId: null }] }],
  },
  'a standby VM': {
    source: 'backups/standby/EditStandby',
    open: ['/backups?tab=standby', 'Actions for spare', 'Edit…'],
    mine: NAME,
    theirs: ['PATCH', '/standby-vms/spare', { maxLagHours: 50 }],
  },
  'a backup job': {
    source: 'backups/jobs/JobDialog',
    open: ['/backups?tab=jobs', 'Actions for nightly', 'Edit…'],
    mine: ['Last', '5', { retention: { last: 5, daily: 9 } }],
    theirs: ['PATCH', '/backup-jobs/nightly', { retention: { last: 3, daily: 9 } }],
  },
  'a backup target': {
    source: 'backups/targets/EditTarget',
    open: ['/backups?tab=targets', 'Actions for near', 'Edit…'],
    mine: NAME,
    theirs: ['PATCH', '/backup-targets/near', { quotaGiB: 50 }],
  },
  'an alert rule': {
    source: 'alerts/rules/AlertRuleDialog',
    open: ['/alerts?tab=rules', 'Edit busy'],
    mine: DESCRIPTION,
    theirs: ['PATCH', '/alert-rules/busy', { threshold: 70 }],
  },
  'a silence': {
    source: 'alerts/silences/SilenceDialog',
    open: ['/alerts?tab=silences', 'Edit quiet'],
    mine: NAME,
    theirs: ['PATCH', '/silences/quiet', { tags: ['theirs'] }],
  },
  'a notification channel': {
    source: 'alerts/channels/ChannelDialog',
    needs: [
      [
        'POST',
        '/notification-channels',
        {
          name: 'hook',
          type: 'webhook',
          enabled: false,
          url: 'https://localhost/hook',
          secret: 'a secret for the tests',
        },
      ],
    ],
    open: ['/alerts?tab=notifications', 'Edit hook'],
    mine: NAME,
    theirs: ['PATCH', '/notification-channels/hook', { minSeverity: 'critical' }],
  },
  'a quota': {
    source: 'usage/ProjectQuota',
    open: ['/projects/acme?tab=quota', 'Edit quota'],
    mine: ['VMs', '7', { vms: 7 }],
    theirs: ['PUT', '/projects/acme/quota', { cpus: 9 }],
  },
  'a project': {
    source: 'projects/ProjectDialog',
    open: ['/projects/acme', 'Edit'],
    mine: NAME,
    theirs: describes('/projects/acme'),
  },
  'the prices': {
    source: 'usage/PricesDialog',
    open: ['/usage', 'Edit prices'],
    mine: ['CPU', '2', { cpu: 2 }],
    theirs: ['PUT', '/prices', { currency: 'CHF', memory: 3 }],
  },
  'a resource pool': {
    source: 'resource-pools/ResourcePoolDialog',
    open: ['/resource-pools', 'Edit gold'],
    mine: DESCRIPTION,
    theirs: ['PATCH', '/resource-pools/gold', { cpuShares: 300 }],
  },
  'a user': {
    source: 'settings/EditUser',
    open: ['/settings?tab=users', 'Edit ada'],
    mine: ['Full name', 'Ada', { fullName: 'Ada' }],
    theirs: ['PATCH', '/users/ada', { role: 'operator' }],
  },
  'a group': {
    source: 'permissions/GroupsCard',
    open: ['/settings?tab=permissions', 'Edit team'],
    mine: DESCRIPTION,
    theirs: ['PATCH', '/user-groups/team', { users: ['ada'] }],
  },
  'a role': {
    source: 'permissions/RolesCard',
    open: ['/settings?tab=permissions', 'Edit watcher'],
    mine: NAME,
    theirs: describes('/roles/watcher'),
  },
}
