/** The cells of a worksheet or a CSV file. */
export interface Grid {
  /** Of the sheet, or of the CSV file. */
  name: string
  /** `number` counts from 1. A row of a workbook has holes where its cells are empty. */
  rows: Iterable<{ number: number; cells: (string | number | undefined)[] }>
  isCsv: boolean
}

/** Says what is wrong with a user's file, and what to do. */
export class UnreadableExport extends Error {}
