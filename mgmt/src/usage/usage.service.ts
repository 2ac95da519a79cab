import { ApiError, notFound } from '../core/api/errors.ts'
import type { Core } from '../core/api/ports.ts'
import { readKind } from '../core/kinds/kind-reader.ts'
import { openRecords } from '../core/kinds/record-store.ts'
import { changedMeanwhile } from '../core/kinds/transaction.ts'
import { projectKind } from '../model/projects/project.kind.ts'
import type { Meters } from './meters.ts'
import { pricesRecord } from './usage.kind.ts'
import { monthOf, priced } from './usage.rules.ts'
import { type MonthlyUsage, Prices, type UsageQuery } from './usage.schema.ts'

export type UsageService = ReturnType<typeof createUsageService>

export function createUsageService({ store }: Pick<Core, 'store'>, meters: Pick<Meters, 'accounts'>, now = Date.now) {
  const records = openRecords(store, pricesRecord)
  const pricesIn = async (month: string) =>
    (await records.list()).findLast(({ id }) => id <= month) ?? { id: '', value: Prices.parse({}), revision: 0 }

  return {
    prices: () => pricesIn(monthOf(now())),

    /** For the current month and later ones. Resolves with the new revision. */
    async setPrices(prices: Prices, before: { id: string; revision: number }): Promise<number> {
      const month = monthOf(now())
      const revision = await records.put(month, prices, before.id === month ? before.revision : 0)
      if (revision === undefined) throw changedMeanwhile()
      return revision
    },

    /** Of one project or of all, by month and name. */
    async report({ from = '', to = monthOf(now()) }: UsageQuery, projectId?: string): Promise<MonthlyUsage[]> {
      if (from > to)
        throw new ApiError('invalid_request', `Specify a first month that is not after ${to}.`, {
          details: { field: 'from' },
        })
      if (projectId !== undefined && (await readKind(store, projectKind).get(projectId)) === undefined)
        throw notFound(projectKind.noun, projectId)
      const rows: MonthlyUsage[] = []
      for (const [month, accounts] of await meters.accounts()) {
        if (month < from || month > to) continue
        const { value: prices } = await pricesIn(month)
        rows.push(...accounts.filter(({ id }) => id === (projectId ?? id)).map(each => priced(month, each, prices)))
      }
      return rows.sort((a, b) => a.month.localeCompare(b.month) || a.projectName.localeCompare(b.projectName))
    },
  }
}
