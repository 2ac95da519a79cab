import { existsSync } from 'node:fs'
import { readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { makeDirectory, readText } from '../files/files.ts'
import { hangUpUnit, restartUnit, startUnit, stopUnit } from '../systemd/systemctl.ts'
import type { TlsFiles } from './client.ts'
import {
  type Addresses,
  CLIENT_PORT,
  hostsFile,
  type MemberPlace,
  type MemberRunner,
  memberConfig,
  PEER_PORT,
} from './member.config.ts'
import { claimData } from './member.data.ts'

export const UNIT = 'limiquantix-etcd.service'
/** Where the unit reads its configuration, and where systemd reads the certificate for it. */
export const RUN = '/run/limiquantix/etcd'
const CREDENTIALS = `/run/credentials/${UNIT}`
const DATA = '/var/lib/limiquantix/etcd'

export const PLACE: MemberPlace = {
  dataDir: join(DATA, 'member'),
  listen: { client: `https://0.0.0.0:${CLIENT_PORT}`, peer: `https://0.0.0.0:${PEER_PORT}` },
  tls: { ca: `${CREDENTIALS}/ca.pem`, cert: `${CREDENTIALS}/cert.pem`, key: `${CREDENTIALS}/key.pem` },
}

/** The member as a unit of systemd, with a user of its own. `tls` are files that only root reads. */
export function unitMember(tls: TlsFiles): MemberRunner {
  /** In place, because the unit sees the file and not its name. Returns whether anything has changed. */
  const put = async (name: string, content: string, mode = 0o644): Promise<boolean> => {
    const path = join(RUN, name)
    if ((await readText(path)) === content) return false
    await writeFile(path, content, { mode })
    return true
  }
  const setAddresses = async (addresses: Addresses) => {
    await makeDirectory(RUN, 0o755)
    await put('hosts', hostsFile(addresses))
  }
  const ends: Pick<MemberRunner, 'stop' | 'erase'> = {
    async stop(how) {
      if (how?.immediately) await hangUpUnit(UNIT).catch(() => {})
      await stopUnit(UNIT)
    },
    erase: () => rm(DATA, { recursive: true, force: true }),
  }
  return {
    ...ends,
    hasData: () => existsSync(PLACE.dataDir),
    setAddresses,
    async start(settings, addresses) {
      await claimData(DATA, settings.listed, ends)
      await setAddresses(addresses)
      await put('config.json', memberConfig(settings, PLACE))
      let isRenewed = false
      for (const [name, file] of Object.entries(tls))
        isRenewed = (await put(`${name}.pem`, await readFile(file, 'utf8'), 0o600)) || isRenewed
      // systemd passes the certificate on when it starts the unit.
      await (isRenewed ? restartUnit(UNIT) : startUnit(UNIT))
    },
  }
}
