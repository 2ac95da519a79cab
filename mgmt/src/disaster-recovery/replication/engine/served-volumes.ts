import type { LayerPort } from '../../../storage/volumes/layer.port.ts'
import type { ServiceCalls } from './calls.ts'

/** Keeps volumes open for a worker, which has no access to pools or devices. */
export function servedVolumes(layers: Pick<LayerPort, 'serve'>) {
  const closers = new Map<string, (isOrderly: boolean) => Promise<void>>()
  const servers = new Map<Promise<void>, () => void>()
  const abandoned = new Error('the worker has abandoned the volume')

  const calls: Pick<ServiceCalls, 'openVolume' | 'closeVolume'> = {
    openVolume: (volumeId, signal, mayUseReserve) =>
      new Promise((resolve, reject) => {
        const used = Promise.withResolvers<boolean>()
        const use = async (socket: string) => {
          closers.set(socket, async isOrderly => {
            closers.delete(socket)
            used.resolve(isOrderly)
            await server.catch(error => error === abandoned || Promise.reject(error))
          })
          resolve(socket)
          if (!(await used.promise)) throw abandoned
        }
        const server: Promise<void> = layers.serve(volumeId, signal, use, mayUseReserve)
        servers.set(server, () => used.resolve(false))
        void server.catch(reject).finally(() => servers.delete(server))
      }),
    closeVolume: async (socket, isOrderly) => await closers.get(socket)?.(isOrderly),
  }
  return {
    calls,
    async closeAll(): Promise<void> {
      for (const abandon of servers.values()) abandon()
      await Promise.allSettled(servers.keys())
    },
  }
}
