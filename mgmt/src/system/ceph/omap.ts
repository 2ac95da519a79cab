import { exec } from '../exec.ts'
import type { RbdPool } from './rbd.ts'

/** The keys and values of an object in a Ceph pool. rados(8) can neither compare a value nor change several at once. */

const DEADLINE_MS = 30_000

/** `FULL_TRY` makes a full pool respond, where it would otherwise hold the request until it has space. */
const PROGRAM = `
import errno, json, rados, sys
config, user, pool, name = sys.argv[1:]
changes = json.load(sys.stdin)
limits = dict(client_mount_timeout='15', rados_osd_op_timeout='15')

def values(objects):
    found = {}
    while True:
        with rados.ReadOpCtx() as op:
            page, _ = objects.get_omap_vals(op, max(found, default=''), '', 1000)
            try:
                objects.operate_read_op(op, name)
            except rados.ObjectNotFound:
                return []
            page = dict(page)
        if not page:
            return [value.decode() for value in found.values()]
        found.update(page)

def replace(objects):
    for first in range(0, len(changes), 100):
        with rados.WriteOpCtx() as op:
            op.new(rados.LIBRADOS_CREATE_IDEMPOTENT)
            part = changes[first:first + 100]
            for each in part:
                op.omap_cmp(each['key'], each['from'])
            objects.remove_omap_keys(op, tuple(each['key'] for each in part if not each['to']))
            kept = [each for each in part if each['to']]
            objects.set_omap(op, tuple(each['key'] for each in kept), tuple(each['to'].encode() for each in kept))
            try:
                objects.operate_write_op(op, name, flags=FULL_TRY)
            except rados.Error as error:
                if error.errno == errno.ECANCELED:
                    return 'outdated'
                if error.errno in (errno.ENOSPC, errno.EDQUOT):
                    return 'blocked'
                raise
    return 'written'

FULL_TRY = 64
with rados.Rados(conffile=config, name='client.' + user, conf=limits) as cluster:
    with cluster.open_ioctx(pool) as objects:
        print(json.dumps(values(objects) if changes is None else replace(objects)))
`

/** An empty text stands for a missing key. */
export type ValueChange = { key: string; from: string; to: string }

async function run({ configFile, user, pool }: RbdPool, object: string, changes: readonly ValueChange[] | null) {
  const args = ['-I', '-c', PROGRAM, configFile, user, pool, object]
  const input = JSON.stringify(changes)
  return JSON.parse((await exec('python3', args, { timeoutMs: DEADLINE_MS, shownAs: 'rados', input })).stdout)
}

/** None when there is no such object. */
export const readValues = (at: RbdPool, object: string): Promise<string[]> => run(at, object, null)

/** `outdated`: a key does not have its value `from`. `blocked`: the pool is full. Creates the object. */
export const replaceValues = (
  at: RbdPool,
  object: string,
  changes: readonly ValueChange[],
): Promise<'written' | 'outdated' | 'blocked'> => run(at, object, changes)
