import type { StageContext } from './context.ts'

/** Freezes a service during `work`: a task that needs libvirt cannot end, and the management service repairs nothing. */
export async function withFrozen<T>(
  context: StageContext,
  service: 'libvirtd' | 'limiquantixd' | 'ovsdb-server',
  work: () => Promise<T>,
): Promise<T> {
  const signal = (name: string) => context.run(`systemctl kill --kill-whom=main --signal=${name} ${service}.service`)
  await signal('STOP')
  try {
    return await work()
  } finally {
    await signal('CONT')
  }
}
