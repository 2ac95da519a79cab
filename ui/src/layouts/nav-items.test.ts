import { expect, it } from 'vitest'
import type { Session } from '../../../mgmt/api-types.ts'
import { type Permission, ROLE_PERMISSIONS, type Role } from '../../../mgmt/src/core/api/permissions.ts'
import { isCurrent, offeredGroups, offeredPages, SECTIONS } from './nav-items.ts'
import { offeredItems } from './palette-items.ts'

const sessionOf = (role: Role, scopedPermissions: Permission[] = []) =>
  ({ role, permissions: [...ROLE_PERMISSIONS[role]], scopedPermissions }) as Session
const member = sessionOf('none', ['vms:read', 'storage:read', 'networks:read', 'tasks:read'])

function sidebarOf(session: Session): Record<string, string[]> {
  const sections = offeredGroups(session).flatMap(group => group.sections)
  return Object.fromEntries(sections.map(each => [each.label, offeredPages(each, session).map(page => page.label)]))
}

it('the sidebar has at most 12 entries, each with at most 6 pages', () => {
  expect(SECTIONS.length).toBeLessThanOrEqual(12)
  expect(SECTIONS.filter(({ pages }) => pages.length > 6)).toEqual([])
})

it('an administrator has every page', () => {
  expect(Object.values(sidebarOf(sessionOf('administrator'))).flat()).toEqual(
    SECTIONS.flatMap(({ pages }) => pages.map(page => page.label)),
  )
})

it.each(['operator', 'viewer'] as const)('the role %s has no settings, audit log or costs', role => {
  const sidebar = sidebarOf(sessionOf(role))
  expect(sidebar).toMatchObject({ Activity: ['Tasks', 'Timeline'], Projects: ['Projects'] })
  expect(sidebar).not.toHaveProperty('Settings')
})

it('a member of a project has only the pages of projects, and no empty group', () => {
  expect(sidebarOf(member)).toEqual({
    Alerts: ['Alerts'],
    Activity: ['Tasks'],
    'Virtual machines': ['Virtual machines', 'Snapshots', 'Recycle bin'],
    Storage: ['Volumes', 'Images'],
    Networking: ['Networks', 'Security groups'],
  })
  expect(offeredGroups(member).map(group => group.label)).toEqual([null, 'Workloads'])
})

it('the palette of a user without grants leads only to the account and to Help', () => {
  const targets = offeredItems(sessionOf('none')).flatMap(({ run }) => ('href' in run ? run.href.split('?', 1) : []))
  expect(new Set(targets)).toEqual(new Set(['/account', '/help']))
})

it('marks the section that a page belongs to', () => {
  const sectionOf = (pathname: string) =>
    SECTIONS.filter(({ pages }) => pages.some(page => isCurrent(page, pathname))).map(({ label }) => label)
  expect(sectionOf('/')).toEqual(['Dashboard'])
  expect(sectionOf('/vms/1')).toEqual(['Virtual machines'])
  expect(sectionOf('/images')).toEqual(['Storage'])
  expect(sectionOf('/network-trace')).toEqual(['Networking'])
  expect(sectionOf('/vmsomething')).toEqual([])
})
