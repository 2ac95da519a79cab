import type { StageContext } from './context.ts'

/** Freezes libvirt during `work`, so that no task that needs it can end before the test has seen or interrupted it. */
export async function withFrozenLibvirt<T>(context: StageContext, work: () => Promise<T>): Promise<T> {
  const signal = (name: string) => context.run(`systemctl kill --kill-whom=main --signal=${name} libvirtd.service`)
  await signal('STOP')
  try {
    return await work()
  } finally {
    await signal('CONT')
  }
}
