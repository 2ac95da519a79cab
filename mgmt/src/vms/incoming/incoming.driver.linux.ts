import { dirname } from 'node:path'
import { removeTree, setMode } from '../../system/files/files.ts'
import { logTail } from '../../system/libvirt/libvirt-files.ts'
import { makeForQemu } from '../../system/libvirt/unix-sockets.ts'
import { serveNbd } from '../../system/nbd/server.ts'
import * as ovs from '../../system/network/ovs.ts'
import { files } from '../domain-xml/spec.ts'
import { biosStage, uefiStage } from './boot-stage.rules.ts'
import type { IncomingDriver } from './incoming.driver.ts'

const MARK = 'limiquantix-test'
/** Every bridge has a port that leads to the host. No network can have this VLAN. */
const UNUSED_VLAN = 4095

const SERIAL_BYTES = 256 * 1024

/** The directory is named like the VM's AppArmor profile. */
const socketOf = (vmId: string) => `/run/limiquantix/import-sources/libvirt-${vmId}/nbd.sock`

export const linuxIncomingDriver: IncomingDriver = {
  addTestBridge: name =>
    ovs.transact([
      ['--may-exist', 'add-br', name],
      ['set', 'Bridge', name, 'fail-mode=standalone', `external-ids:${MARK}=true`],
      ['set', 'Port', name, `tag=${UNUSED_VLAN}`],
    ]),
  testBridges: async () =>
    (await ovs.listBridges()).flatMap(({ name, externalIds }) => (externalIds[MARK] ? name : [])),
  removeTestBridge: ovs.deleteBridge,
  async bootStage({ id, config }, readBytes) {
    if (config.firmware === 'bios') return biosStage(await readBytes(), config.disks.length)
    const serial = await logTail(files.serialLog(id), SERIAL_BYTES)
    return uefiStage(String(serial), serial.length > SERIAL_BYTES / 2)
  },
  socketOf,
  async serve(vmId, disks) {
    const socket = socketOf(vmId)
    await makeForQemu(dirname(socket))
    const server = await serveNbd(socket, disks)
    // Its directory admits only QEMU's user.
    await setMode(socket, 0o666)
    return {
      async [Symbol.asyncDispose]() {
        server.close()
        await removeTree(dirname(socket))
      },
    }
  },
}
