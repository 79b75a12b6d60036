#include "bench/peers/placement/bound.hpp"

#include <glpk.h>

#include <stdexcept>

namespace dwcp::bench::placement {

// How much of each host is used is between nothing and all; together they hold what all guests need.
double hosts_at_least(const Cluster& cluster) {
  const int hosts = static_cast<int>(cluster.hosts.size());
  Room needed;
  for (const Room& guest : cluster.guests) {
    needed.memory += guest.memory;
    needed.processors += guest.processors;
  }
  glp_term_out(GLP_OFF);
  glp_prob* problem = glp_create_prob();
  glp_set_obj_dir(problem, GLP_MIN);
  glp_add_rows(problem, 2);
  glp_set_row_bnds(problem, 1, GLP_LO, static_cast<double>(needed.memory), 0);
  glp_set_row_bnds(problem, 2, GLP_LO, static_cast<double>(needed.processors), 0);
  glp_add_cols(problem, hosts);
  for (int column = 1; column <= hosts; ++column) {
    const Room& host = cluster.hosts[static_cast<std::size_t>(column - 1)];
    const std::array rows{0, 1, 2};
    const std::array values{0.0, static_cast<double>(host.memory), static_cast<double>(host.processors)};
    glp_set_obj_coef(problem, column, 1);
    glp_set_col_bnds(problem, column, GLP_DB, 0, 1);
    glp_set_mat_col(problem, column, 2, rows.data(), values.data());
  }
  const bool solved = glp_simplex(problem, nullptr) == 0 && glp_get_status(problem) == GLP_OPT;
  const double least = glp_get_obj_val(problem);
  glp_delete_prob(problem);
  if (!solved) throw std::runtime_error("GLPK found no lower bound: the guests need more than all hosts have");
  return least;
}

}  // namespace dwcp::bench::placement
