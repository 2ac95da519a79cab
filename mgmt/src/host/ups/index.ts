import { systemSetting } from '../../core/api/system-setting.ts'
import type { Feature, FeatureContext, Ports } from '../../feature.ts'
import { nutClient } from '../../system/network/nut.ts'
import { upsRoutes } from './ups.routes.ts'
import { UpsConfig } from './ups.schema.ts'
import { createUpsService, type UpsService } from './ups.service.ts'

/** Simulated hosts follow real NUT servers too. */
export function upsFeature(
  { core }: FeatureContext,
  ports: Ports,
  powerOff: (hostId: string) => Promise<void>,
): Feature<UpsService> {
  const service = createUpsService({ core, ports, powerOff }, nutClient)
  return {
    service,
    routes: [upsRoutes(service)],
    background: { UPS: service },
    supportData: { ups: async hostId => (await service.get(hostId)).settings },
    systemSettings: [
      systemSetting({
        key: 'ups',
        title: 'UPS',
        scope: 'host',
        schema: UpsConfig,
        caution: 'Restore it only if the same UPS supplies this host.',
        async read() {
          const { config } = (await service.get(core.hostId)).settings
          return config.devices.length === 0 ? undefined : config
        },
        secretLabel: ({ user, devices }) => user !== '' && `Password of ${user} at ${devices.join(' and ')}`,
        write: (saved, { secret }) => service.set(core.hostId, { ...saved, password: secret }, () => {}),
      }),
    ],
  }
}
