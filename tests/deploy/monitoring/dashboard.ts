// A dashboard as files have it, by Grafana's own types: with the options of each kind of panel, which Grafana's `Panel`
// leaves open. Whoever uses another kind of panel adds it here.
import type { Dashboard, FieldConfig, Panel, RowPanel } from "@grafana/schema/dist/esm/raw/dashboard/x/Dashboard_types.gen";
import type * as stat from "@grafana/schema/dist/esm/raw/composable/stat/panelcfg/x/StatPanelCfg_types.gen";
import type * as states from "@grafana/schema/dist/esm/raw/composable/statetimeline/panelcfg/x/StateTimelinePanelCfg_types.gen";
import type * as series from "@grafana/schema/dist/esm/raw/composable/timeseries/panelcfg/x/TimeSeriesPanelCfg_types.gen";

// JSON has strings where the types have enums.
type Json<T> = T extends string ? `${T}` : T extends object ? { [K in keyof T]: Json<T[K]> } : T;

// Grafana's types say nothing of Prometheus's queries.
type Query = { refId: string; expr: string; legendFormat?: string; instant?: boolean };

type Of<Type extends string, Options, Custom> = Omit<Panel, "type" | "targets" | "options" | "fieldConfig"> & {
  type: Type;
  title: string;
  targets: Query[];
  options: Partial<Options>;
  fieldConfig: { defaults: Omit<FieldConfig, "custom"> & { custom?: Partial<Custom> }; overrides: [] };
};

type AnyPanel =
  | RowPanel
  | Of<"stat", stat.Options, {}>
  | Of<"state-timeline", states.Options, states.FieldConfig>
  | Of<"timeseries", series.Options, series.FieldConfig>;

export type File = Json<Omit<Dashboard, "panels"> & { uid: string; panels: AnyPanel[] }>;
