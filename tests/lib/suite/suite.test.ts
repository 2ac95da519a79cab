import { existsSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { textOf } from '../../repo/files.ts'
import { inRepo } from '../paths.ts'
import { mainPaths, otherFiles } from './main-paths.ts'
import { needsMicromamba, uses } from './needs.ts'

/** Parts of features that have a main path, and areas that need other servers, drivers or an installation. */
const LEFT_TO_OTHERS = [
  ...['bmcs', 'failover-capacity', 'force-quorum-preview', 'iscsi', 'member-keys', 'migration'],
  ...['placement-preview', 'plans', 'storage-fencing', 'summary', 'timeline', 'unsafe-defaults', 'update-feed'],
]
  .map(area => `cluster/${area}`)
  .concat(
    ['effective-access', 'former-sites', 'installation', 'monitoring', 'nvme-subsystems'],
    ['replication-targets', 'schedules', 'sessions', 'vmware-capacity', 'vmware-certificate', 'vmware-windows-script'],
  )

describe('make test', () => {
  it('names files that exist', () => {
    expect(mainPaths().filter(file => !existsSync(inRepo(file)))).toEqual([])
  })

  it('uses each area of the API on the image, or names it as left to the other files', () => {
    const paths = Object.keys(JSON.parse(textOf('mgmt/openapi.json')).paths)
    const areas = new Set(paths.flatMap(path => /^\/api\/v1\/(cluster\/[a-z-]+|[a-z-]+)/.exec(path)?.[1] ?? []))
    const files = mainPaths(['containers', 'system'])
    const unused = [...areas].filter(
      area => !files.some(file => uses(file, new RegExp(`(?<!/src|\\.\\.)['\`/]${area}\\b`))),
    )
    expect(unused.sort()).toEqual(LEFT_TO_OTHERS.toSorted())
  })

  it('needs nothing from conda-forge, unlike some of the files in rotation', () => {
    expect(mainPaths().filter(needsMicromamba)).toEqual([])
    expect(otherFiles().filter(needsMicromamba)).toEqual(
      expect.arrayContaining(['tests/containers/declarative.test.ts', 'tests/containers/backups.test.ts']),
    )
  })
})
