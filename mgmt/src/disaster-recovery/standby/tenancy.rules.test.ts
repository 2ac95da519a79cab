import { expect, it } from 'vitest'
import { DEFAULT_PROJECT_ID } from '../../core/api/project-id.ts'
import type { Group } from '../../network/security/membership.rules.ts'
import type { Manifest } from '../../vms/backup/contents.rules.ts'
import type { Mappings } from './mappings.schema.ts'
import { type Surroundings, tenancyOf } from './tenancy.rules.ts'

const group = (name: string, projectId: string | undefined, config: object) =>
  ({ id: name, name, projectId, config: { vmIds: [], tags: [], ...config } }) as unknown as Group

const here = {
  projects: [
    { id: DEFAULT_PROJECT_ID, name: 'default' },
    { id: 'acme-here', name: 'acme' },
  ],
  groups: [
    group('operator', undefined, { tags: ['web'] }),
    group('mail', undefined, { mandatory: { scope: 'all-except', projectIds: [DEFAULT_PROJECT_ID] } }),
    group('db', 'acme-here', { tags: ['db'] }),
    group('admins', 'acme-here', {}),
  ],
  holdingProjectId: 'holding',
  former: undefined,
}
const origin = {
  project: { id: 'acme-there', name: 'acme' },
  securityGroups: ['mail', 'acme:db', 'acme:admins'].map(name => ({ id: `${name} there`, name })),
}
const toAcme = { projectMappings: [{ from: 'ACME', projectId: 'acme-here' }] }

function arrive(mappings: Mappings, sent: object = { origin }, former?: Surroundings['former']) {
  const manifest = { config: { tags: ['web', 'db'] }, ...sent } as Manifest
  const { projectId, tags, groups, preview } = tenancyOf(manifest, mappings, { ...here, former })
  const unmapped = preview.securityGroups.filter(each => !each.isMapped).map(each => each.from)
  return { projectId, tags, groups: groups.map(({ name }) => name), unmapped }
}

it('lets a source choose a project neither by its name nor by its id', () => {
  expect(arrive({})).toMatchObject({ projectId: 'holding', groups: ['mail'], unmapped: ['acme:db', 'acme:admins'] })
  expect(arrive({}, { projectId: 'acme-here' }).projectId).toBe('holding')
  expect(arrive({}, { origin: { project: { id: DEFAULT_PROJECT_ID, name: 'default' } } }).projectId).toBe('holding')
})

it('needs a mapping for each group that does not contain the VM anyway', () => {
  expect(arrive(toAcme)).toMatchObject({ projectId: 'acme-here', groups: ['mail', 'db'], unmapped: ['acme:admins'] })
  const to = (securityGroupId: string | null) =>
    arrive({ ...toAcme, securityGroupMappings: [{ from: 'acme:admins', securityGroupId }] })
  expect(to('admins')).toMatchObject({ groups: ['mail', 'db', 'admins'], unmapped: [] })
  expect(to(null)).toMatchObject({ groups: ['mail', 'db'], unmapped: [] })
  // It would not filter a VM of another project.
  expect(to('operator').unmapped).toEqual(['acme:admins'])
})

it("keeps a customer's tags from selecting the rules of the operator", () => {
  const projectMappings = [{ from: 'acme', projectId: DEFAULT_PROJECT_ID }]
  expect(arrive({ projectMappings })).toMatchObject({ tags: ['db'], groups: [] })
  const former = { projectId: DEFAULT_PROJECT_ID, groupIds: [], tags: ['db'] }
  expect(arrive({ projectMappings }, { origin }, former)).toMatchObject({ tags: ['db'], groups: [] })
  const elsewhere = { projectId: 'acme-here', groupIds: [], tags: ['web'] }
  expect(arrive({ projectMappings }, { origin }, elsewhere).tags).toEqual(['db'])
})

it('gives a VM that fails back what it had, but no counterpart for a group that it has joined since', () => {
  const securityGroups = [
    { id: 'a', name: 'acme:arrived', isFromArrival: true },
    { id: 'b', name: 'acme:joined' },
  ]
  const sent = { origin: { ...origin, securityGroups } }
  expect(arrive({}, sent, { projectId: 'acme-here', groupIds: ['admins'], tags: [] })).toMatchObject({
    projectId: 'acme-here',
    groups: ['mail', 'db', 'admins'],
    unmapped: ['acme:joined'],
  })
  expect(arrive(toAcme, sent).unmapped).toEqual(['acme:arrived', 'acme:joined'])
  expect(arrive({}, sent, { projectId: DEFAULT_PROJECT_ID, groupIds: [], tags: ['web'] }).tags).toEqual(['web', 'db'])
})

it('maps by name for a migration and for backups', () => {
  expect(arrive({ byName: true })).toMatchObject({ projectId: 'acme-here', unmapped: [] })
})

it('takes the VMs of a source that sends no names', () => {
  expect(arrive({}, {})).toMatchObject({ projectId: DEFAULT_PROJECT_ID, groups: ['operator'], unmapped: [] })
  const projectMappings = [{ from: 'acme-there', projectId: 'acme-here' }]
  expect(arrive({ projectMappings }, { projectId: 'acme-there' })).toMatchObject({ groups: ['mail', 'db'] })
})
