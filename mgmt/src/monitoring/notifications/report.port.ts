/** The outcome of some work. Unlike an alert, it is sent once, and is never resolved. */
export interface Report {
  /** The same for each attempt to send it. */
  id: string
  succeeded: boolean
  title: string
  lines: readonly string[]
  /** Path in the UI. */
  page: string
}

export interface ReportPort {
  /** Sends it from this host. Resolves with null when the server has accepted it, otherwise with the reason. */
  sendReport(channelId: string, report: Report): Promise<string | null>
}
