import * as files from '../../system/files/files.ts'
import * as systemctl from '../../system/systemd/systemctl.ts'
import { dnsmasqUnit } from '../dnsmasq.render.ts'
import { nameFilesOf, renderNames } from './names.render.ts'
import type { Named } from './names.rules.ts'

/** One that is stopped or stopping reads the files when it starts. */
async function reload(unit: string): Promise<void> {
  if (!systemctl.instanceRuns(unit)) return
  await systemctl.reloadUnit(unit).catch(error => {
    if (!systemctl.wasCancelled(error) && systemctl.instanceRuns(unit)) throw error
  })
}

/** Returns a function that gives the dnsmasq of each overlay network its names, if they have changed. */
export function createNamePublisher(dhcpDir: string) {
  const published = new Map<string, string>()
  return async (namesByNetwork: ReadonlyMap<string, readonly Named[]>): Promise<void> => {
    for (const [id, names] of namesByNetwork) {
      const { hosts, servers } = renderNames(names)
      if (published.get(id) === hosts) continue
      const paths = nameFilesOf(dhcpDir, id)
      await files.makeDirectory(dhcpDir, 0o755)
      await files.replaceFile(paths.hosts, hosts)
      await files.replaceFile(paths.servers, servers)
      await reload(dnsmasqUnit(id))
      published.set(id, hosts)
    }
    for (const id of [...published.keys()].filter(each => !namesByNetwork.has(each))) {
      for (const path of Object.values(nameFilesOf(dhcpDir, id))) await files.remove(path)
      published.delete(id)
    }
  }
}
