import { z } from 'zod'
import type { Virsh } from './virsh.ts'
import { VirshError } from './virsh-error.ts'

const Reply = z.object({ return: z.unknown().optional(), error: z.object({ desc: z.string() }).optional() })

/** Runs a QMP command for which libvirt has no API. */
export async function monitor(
  virsh: Virsh,
  domain: string,
  execute: string,
  given: object,
  timeoutMs?: number,
): Promise<unknown> {
  const args = [domain, JSON.stringify({ execute, arguments: given })]
  const reply = Reply.parse(JSON.parse(await virsh.inSession({ name: 'qemu-monitor-command', args }, timeoutMs)))
  if (reply.error !== undefined) throw new VirshError(execute, reply.error.desc)
  return reply.return
}
