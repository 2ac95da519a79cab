import { exec } from '../exec.ts'
import type { RbdPool } from './rbd.ts'

const COMMAND_SECONDS = 20

/** All at once: the monitors commit about once a second, and reply after that. */
const PROGRAM = `
import json, rados, sys, threading
limits = dict(client_mount_timeout='${COMMAND_SECONDS}', rados_mon_op_timeout='${COMMAND_SECONDS}')
results = dict.fromkeys(sys.argv[4:], (1, b'', 'no reply'))
def add(address):
    words = dict(prefix='osd blocklist', blocklistop='add', addr=address, expire=float(sys.argv[3]))
    results[address] = cluster.mon_command(json.dumps(words), b'')
try:
    with rados.Rados(conffile=sys.argv[1], name='client.' + sys.argv[2], conf=limits) as cluster:
        threads = [threading.Thread(target=add, args=[address]) for address in results]
        for thread in threads: thread.start()
        for thread in threads: thread.join()
except rados.Error as error:
    print(error, file=sys.stderr)
    sys.exit(abs(error.errno or 1))
for number, _, message in results.values():
    if number != 0:
        print(message, file=sys.stderr)
        sys.exit(abs(number))
`

/** With a nonce. Without one, Ceph blocks the whole IP address, and so the disks and monitors of that host too. */
const CLIENT = /^[0-9a-f.:[\]]+:\d+\/[1-9]\d*$/

/** Resolves when the monitors have committed that Ceph rejects these clients. */
export async function blocklist(
  { configFile, user }: RbdPool,
  clients: readonly string[],
  seconds: number,
): Promise<void> {
  const invalid = clients.find(client => !CLIENT.test(client))
  if (invalid !== undefined) throw new Error(`"${invalid}" is not the address of a single Ceph client.`)
  if (clients.length === 0) return
  const args = ['-I', '-c', PROGRAM, configFile, user, String(seconds), ...clients]
  await exec('python3', args, { timeoutMs: 2 * COMMAND_SECONDS * 1000, shownAs: 'ceph osd blocklist add' })
}
