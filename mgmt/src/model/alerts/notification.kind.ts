import { RuleName } from '../../core/api/common.schema.ts'
import { defineKind, type Resource } from '../../core/kinds/declarations.ts'
import { tagProjectsReference } from '../projects/tag-projects.rules.ts'
import { ChannelConfig } from './channel.schema.ts'
import { SilenceConfig } from './silence.schema.ts'

export const channelKind = defineKind({
  name: 'notification-channels',
  noun: 'notification channel',
  scope: 'installation',
  nameSchema: RuleName,
  restore: 'on-request',
  config: ChannelConfig,
  secrets: {
    'config.url': 'notification-url',
    'config.secret': 'notification-secret',
    'config.headers': 'notification-headers',
  },
  permissions: { read: 'settings:read', write: 'settings:write' },
  references: { projectIds: tagProjectsReference },
})
export type Channel = Resource<ChannelConfig>

export const silenceKind = defineKind({
  name: 'silences',
  noun: 'silence',
  scope: 'installation',
  nameSchema: RuleName,
  uniqueNames: false,
  restore: { never: 'A silence is temporary, and would hide the alerts of the new site.' },
  config: SilenceConfig,
  // Like acknowledging an alert, this is part of an operator's work.
  permissions: { read: 'hosts:read', write: 'tasks:write' },
  protects: 'nothing',
  references: { vmIds: { to: 'vms', ids: config => config.vmIds, weak: true }, projectIds: tagProjectsReference },
})
