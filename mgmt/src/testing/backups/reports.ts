import type { RestorableSetting, SettingsRestore } from '../../backups/settings/settings.schema.ts'
import { newId } from '../../core/lib/id.ts'
import type { BackupSite } from './site.ts'

/** A settings report on the target `vault`, as an administrator of `site` previews and restores it. */
export function reportAt(site: BackupSite, reportId: string) {
  const path = `/backup-targets/vault/settings/${reportId}`
  const preview = async (): Promise<RestorableSetting[]> => {
    const { infrastructure, items } = await site.send('GET', `${path}/preview`)
    return [...infrastructure, ...items]
  }
  const item = async (name: string) => {
    const found = (await preview()).find(each => each.name === name)
    if (found === undefined) throw new Error(`The preview lacks ${name}`)
    return found
  }
  /** Without names, it restores the preselected settings. Returns the response. */
  const request = async (names?: string[], answers: Omit<SettingsRestore, 'items'> = {}) => {
    const all = await preview()
    const items = names?.map(name => all.find(each => each.name === name)?.id)
    return await site.send('POST', `${path}/actions/restore`, { items, ...answers })
  }
  const ended = async (response: { taskId: string; message?: string }) => {
    if (response.message !== undefined) throw new Error(response.message)
    const { error, log } = await site.deps.core.tasks.wait(response.taskId)
    return { error: error?.message ?? null, log: log.map(({ message }) => message) }
  }
  return {
    item,
    request,
    ended,
    restore: async (...wanted: Parameters<typeof request>) => await ended(await request(...wanted)),
    /** The note of each setting, or its status if it has none. */
    notes: async () => Object.fromEntries((await preview()).map(({ name, status, note }) => [name, note ?? status])),
  }
}

/** Stores a report as another version or installation could have written it. */
export async function writeReport(site: BackupSite, content: object) {
  const { repository } = await site.service.open((await site.send('GET', '/backup-targets/vault')).id)
  const subject = newId()
  const files = { 'settings.json': Buffer.from(JSON.stringify(content)) }
  const request = { subject, time: new Date().toISOString(), labels: { name: subject }, disks: [], files }
  await site.service.engine.backup(repository, request, { signal: new AbortController().signal })
  const { hosts } = await site.send('GET', '/backup-targets/vault/settings')
  return reportAt(site, hosts.find(({ name }: { name: string }) => name === subject).id)
}
