import { z } from 'zod'
import { HostName } from '../../auth/auth.schema.ts'
import { defineKind } from '../../core/kinds/declarations.ts'

export const hostKind = defineKind({
  name: 'hosts',
  noun: 'host',
  scope: 'owner',
  restore: { never: 'A host is installed, and joins its cluster.' },
  config: z.strictObject({ hostName: HostName }),
  permissions: { read: 'hosts:read', write: 'settings:write' },
  events: 'manual',
  servedBy: 'host',
})
