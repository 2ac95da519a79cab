import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { beforeAll, expect, it } from 'vitest'
import type { Upload } from '../../../mgmt/src/storage/storage.schema.ts'
import { exec } from '../../../mgmt/src/system/exec.ts'
import { ovf } from '../../../mgmt/src/testing/ovf.ts'
import { taskDone, taskEnd } from '../../lib/tasks.ts'
import { sendBytes } from '../../lib/upload.ts'
import { type StageContext, TASK_MS } from '../../system/context.ts'
import { KILLED_SERVICE, tolerate } from '../lab/health.ts'
import { createTargets, EVERYTHING, probeFor, probeLike } from './probe.ts'

const PARSER = '/usr/lib/limiquantix/limiquantixd parsers'
const CONVERTER = 'qemu-img convert .*'
const DROP_INS = '/run/systemd/system/limiquantix-sandbox-.service.d'

/** A small file whose conversion takes long enough to be caught. */
async function compressedQcow2(mib: number): Promise<Buffer> {
  const directory = await mkdtemp(join(tmpdir(), 'lqx-sandbox-'))
  try {
    const path = join(directory, 'disk')
    await exec('qemu-img', ['create', '-q', '-f', 'qcow2', path, `${mib}M`])
    await exec('qemu-io', ['-c', `write -c -P 90 0 ${mib}M`, path], { timeoutMs: TASK_MS })
    return await readFile(path)
  } finally {
    await rm(directory, { recursive: true })
  }
}

export function sandboxStage(context: StageContext): void {
  const upload = async (name: string, bytes: Buffer) => {
    const { id } = await context.api.post<Upload>('/api/v1/uploads', { name, sizeBytes: bytes.length })
    await sendBytes(context.api, id, bytes)
    return id
  }
  const complete = (id: string) => context.api.post<{ taskId: string }>(`/api/v1/uploads/${id}/actions/complete`)
  const preview = () => context.api.call('POST', '/api/v1/vms/actions/preview-import', { body: { ovf: ovf() } })
  const pidOf = (command: string) => `pgrep --newest --exact --full '${command}'`
  const leftovers = () =>
    context.run("systemctl list-units --plain --no-legend 'limiquantix-sandbox-*'; find /run/limiquantix -name 'nbd-*'")
  const files = () => context.run("ls /srv/local/uploads | sed -n '/part$/p'")

  /** Completes the upload, and suspends its conversion. */
  const suspended = async (id: string) => {
    const catching = context.run(
      `until pid=$(${pidOf(CONVERTER)}); do sleep 0.02; done; kill -STOP $pid; echo $pid`,
      TASK_MS,
    )
    const { taskId } = await complete(id)
    return { taskId, pid: await catching }
  }

  const expectConfined = async (pid: string) => {
    const status = await context.run(`cat /proc/${pid}/status`)
    expect(status).toMatch(/^Uid:(\s+6\d{4}){4}$/m)
    expect(status).toMatch(/^CapBnd:\s+0+$/m)
    expect(status).toMatch(/^Seccomp:\s+2$/m)
    expect(await context.run(`cat /proc/${pid}/limits`)).toMatch(/^Max data size\s+1073741824/m)
  }

  let large: string
  const sourceOf = (id: string) => `/srv/local/uploads/${id}.part`
  beforeAll(async () => {
    large = await upload('large', await compressedQcow2(256))
    await createTargets(context)
  })

  it('the probe reaches everything from outside the sandbox', async () => {
    expect((await context.run(probeFor(sourceOf(large)))).split('\n')).toEqual(expect.arrayContaining(EVERYTHING))
  })

  it('the process that parses an OVF reaches nothing', async () => {
    expect((await preview()).body).toMatchObject({ cpus: 2, memoryMiB: 512 })
    const pid = await context.run(pidOf(PARSER))
    await expectConfined(pid)
    expect(await probeLike(context, pid, sourceOf(large))).toEqual(['run'])
  })

  it('a conversion can only read its source, and can be cancelled', async () => {
    const { taskId, pid } = await suspended(large)
    await expectConfined(pid)
    expect(await probeLike(context, pid, sourceOf(large))).toEqual(['run', 'read the source'])
    await context.api.post(`/api/v1/tasks/${taskId}/actions/cancel`)
    expect((await taskEnd(context.api, taskId)).status).toBe('cancelled')
    expect(await context.run(`[ -e /proc/${pid} ] || echo ended`)).toBe('ended')
    expect(await files()).toBe(`${large}.part`)
  })

  it('a conversion ends with a killed service, and can be repeated', async () => {
    tolerate(KILLED_SERVICE)
    await suspended(large)
    await context.run('systemctl kill --kill-whom=main --signal=KILL limiquantixd.service')
    await expect.poll(leftovers).toBe('')
    await context.run('systemctl start limiquantixd.service', TASK_MS)
    await expect.poll(files).toBe(`${large}.part`)
    await taskDone(context.api, await complete(large), TASK_MS)
    const { id } = await context.image('large')
    await context.run(`qemu-io -r -f qcow2 -c 'read -P 90 0 256M' /srv/local/images/${id}.img`)
  })

  it('a damaged file is refused, which is no fault of the host', async () => {
    const disk = await compressedQcow2(1)
    for (const bytes of [gzipSync(disk).subarray(0, -30), disk.fill(1, 40, 48)]) {
      const { taskId } = await complete(await upload('damaged', bytes))
      expect((await taskEnd(context.api, taskId)).error?.message).toContain('damaged')
    }
  })

  it('no process remains when the host is idle', async () => {
    await expect.poll(leftovers).toBe('')
  })

  it('nothing is parsed while the sandbox cannot be set up, and the upload is kept', async () => {
    tolerate(/limiquantix-sandbox-/, /^limiquantixd: .*(could not be|parser)/)
    const id = await upload('packed', gzipSync(await compressedQcow2(1)))
    const breakIt = `printf '[Service]\\nBindReadOnlyPaths=/missing\\n' >${DROP_INS}/broken.conf`
    await context.run(`mkdir ${DROP_INS} && ${breakIt} && systemctl daemon-reload`)
    expect((await preview()).status).toBe(503)
    expect((await taskEnd(context.api, (await complete(id)).taskId)).error?.code).toBe('unavailable')
    await context.run(`rm -r ${DROP_INS} && systemctl daemon-reload`)
    await taskDone(context.api, await complete(id), TASK_MS)
  })
}
