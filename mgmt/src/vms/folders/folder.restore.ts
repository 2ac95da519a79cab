import { z } from 'zod'
import { Id, shownProject } from '../../core/api/common.schema.ts'
import { inItsProject, restorerFor } from '../../core/restore/kind-restorer.ts'
import {
  entriesOf,
  isNamesake,
  missing,
  planEach,
  present,
  readable,
  settingKey,
} from '../../core/restore/report.rules.ts'
import type { Named, Restorer } from '../../core/restore/restorer.ts'
import { folderKind } from '../../model/folders/folder.kind.ts'
import { folderPath, withParents } from '../../model/folders/folder.rules.ts'
import { FolderName } from '../../model/folders/folder.schema.ts'
import type { FolderService } from './folder.service.ts'

const SavedFolder = z.strictObject({ id: Id, name: FolderName, ...shownProject, parentId: Id.nullable() })

/** Folders keep their ids, so that restored VMs find them. One with the same path is the counterpart. */
export function folderRestorer({ store }: FolderService): Restorer {
  const tree = async () =>
    (await store.list()).map(({ id, name, projectId, config }) => ({ id, name, projectId, ...config }))
  return restorerFor(folderKind, {
    save: tree,
    async plan(site) {
      const entries = entriesOf(site.report, 'folders')
      const saved = readable(entries, SavedFolder)
      const existing = await tree()
      const counterparts = new Map<string, string>()
      const depthOf = ({ id }: Named) => withParents(saved, id).length
      const planned = saved
        .toSorted((a, b) => depthOf(a) - depthOf(b))
        .map(folder => {
          const { id, name, projectId } = folder
          const parentId = counterparts.get(folder.parentId ?? '') ?? null
          const found =
            existing.find(each => each.id === id) ??
            existing.find(each => each.parentId === parentId && isNamesake(each, folder))
          counterparts.set(id, found?.id ?? id)
          const shown = { id, name: folderPath(saved, id) }
          if (found !== undefined) return present(shown, found.id)
          const refersTo = folder.parentId === null ? [] : [settingKey('folders', folder.parentId)]
          const create = async () => void (await store.create({ id, name, projectId, config: { parentId } }))
          return inItsProject(folder, site, missing(shown, { refersTo, create }))
        })
      return [...planned, ...planEach({ entries, schema: SavedFolder, existing: [] }, () => [])]
    },
  })
}
