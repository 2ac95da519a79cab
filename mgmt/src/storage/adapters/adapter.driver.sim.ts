import type { AdapterDriver } from './adapter.driver.ts'

const PORTS = [1, 2]

/** An adapter with two ports, which both lead to the simulated Fibre Channel disk. */
export const createSimAdapterDriver = (): AdapterDriver => ({
  read: async () => ({
    adapters: PORTS.map(port => ({
      name: `host${port}`,
      type: 'fc',
      driver: 'simulated',
      addresses: [`21:00:52:54:00:00:00:0${port}`],
      nodeName: `20:00:52:54:00:00:00:0${port}`,
      status: 'online',
      speed: '32 Gbit',
    })),
    disks: [
      {
        path: '/dev/mapper/36001405000000002',
        multipath: true,
        paths: PORTS.map(port => ({ adapter: `host${port}`, device: `/dev/sd${'ghi'[port]}`, online: true })),
      },
    ],
  }),
  rescan: async () => {},
  enableMultipath: async () => {},
})
